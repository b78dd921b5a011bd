<?xml version="1.0" encoding="UTF-8"?>
<!-- Not by an annotation: Maven 3.8 doesn't find those in classes for Java 17. -->
<component-set>
  <components>
    <component>
      <role>org.codehaus.plexus.compiler.javac.InProcessCompiler</role>
      <implementation>io.metroon.build.SharedPluginsCompiler</implementation>
    </component>
  </components>
</component-set>
