using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Kubectl;

/// <summary>Goal: the API server runs alone, over an existing etcd.</summary>
public sealed class ExternalStoreTests
{
    private const string Key = "/registry/configmaps/default/hello";

    [Test]
    public void Kubectl_OverRealEtcd_FindsWhatItCreated()
    {
        using EtcdProcess etcd = EtcdProcess.StartNew();
        using ApiServerProcess server = ApiServerProcess.StartOver(etcd.ClientUrl);
        server.WaitUntilReady();
        server.Kubectl("create", "configmap", "hello", "--from-literal=who=world");
        Assert.That(
            server.Kubectl("get", "configmap", "hello", "-o", "jsonpath={.data.who}"),
            Is.EqualTo("world\n"));
        Assert.That(etcd.Etcdctl("get", "--keys-only", Key).Output, Does.StartWith(Key));

        ProcessResult end = server.Stop();
        Assert.That(end.ExitCode, Is.Zero, end.Errors);
    }

    [Test]
    public void Server_StartedBeforeItsStore_SaysSoAndWaits()
    {
        using EtcdProcess etcd = EtcdProcess.StartNew();
        etcd.Stop();
        using ApiServerProcess server = ApiServerProcess.StartOver(etcd.ClientUrl);
        server.WaitForErrors($"waiting for the store at {etcd.ClientUrl}");
        etcd.Start();
        server.WaitUntilReady();
    }
}
