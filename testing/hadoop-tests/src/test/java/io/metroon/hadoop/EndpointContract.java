package io.metroon.hadoop;

import java.net.URI;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.contract.AbstractBondedFSContract;

/** The contract of the file system at the URL in the system property {@value #ENDPOINT}. */
final class EndpointContract extends AbstractBondedFSContract {
    static final String ENDPOINT = "contract.endpoint";

    EndpointContract(Configuration configuration) {
        super(configuration);
        addConfResource("contract/" + getScheme() + ".xml");
        configuration.set(getFilesystemConfKey(), endpoint().toString());
    }

    /** The file system under test. */
    static URI endpoint() {
        return URI.create(System.getProperty(ENDPOINT));
    }

    @Override
    public String getScheme() {
        return endpoint().getScheme();
    }
}
