<?xml version="1.0" encoding="UTF-8"?>
<component-set>
  <components>
    <component>
      <role>org.codehaus.plexus.compiler.javac.InProcessCompiler</role>
      <implementation>io.metroon.build.SharedPluginsCompiler</implementation>
    </component>
  </components>
</component-set>
