<?xml version="1.0" encoding="UTF-8"?>
<configuration>
  <property>
    <name>fs.AbstractFileSystem.metroon.impl</name>
    <value>io.metroon.hadoop.MetroonFs</value>
  </property>
</configuration>
