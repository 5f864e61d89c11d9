using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Manual;

/// <summary>Creates ConfigMaps from a machine until it is stopped, and remembers the acknowledged ones.</summary>
internal sealed class ConfigMapWriter
{
    private readonly PageMachine _machine;
    private readonly RunningCommand _writer;

    /// <param name="servers">The hosts of API servers, which it calls in turn.</param>
    public ConfigMapWriter(PageMachine machine, params string[] servers)
    {
        _machine = machine;
        machine.Write("write.sh", $$"""
            cp /var/lib/keelson/pki/{admin.crt,admin.key,serving-ca.crt} .; : >acknowledged; echo writing
            until [ -e stop ]; do
                for server in {{string.Join(' ', servers)}}; do
                    name=w$((n += 1))
                    curl -fsm 2 -o /dev/null --cacert serving-ca.crt --cert admin.crt --key admin.key \
                        --json '{"metadata":{"name":"'$name'"} }' \
                        "https://$server:6443/api/v1/namespaces/default/configmaps" && echo $name >>acknowledged
                    sleep 0.2
                done
            done
            """);
        _writer = machine.Start("bash write.sh", "writing");
        machine.Await("test -s acknowledged");
    }

    public string[] Acknowledged => File.ReadAllLines(_machine.PathOf("acknowledged"));

    /// <param name="master">Is asked for the ConfigMaps.</param>
    public void RequireAllKept(PageMachine master)
    {
        _machine.Await($"test $(wc -l <acknowledged) -gt {Acknowledged.Length + 2}");
        _machine.Run("touch stop");
        _writer.WaitForEnd();
        string[] kept = master.Run("kubectl get configmaps -o jsonpath='{.items[*].metadata.name}'").Split();
        Assert.That(Acknowledged.Except(kept), Is.Empty, "acknowledged, and lost");
    }
}
