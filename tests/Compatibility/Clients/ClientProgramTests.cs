using Keelson.Compatibility.Kubectl;
using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Clients;

/// <summary>Goal: programs that use other Kubernetes clients than kubectl work.</summary>
public sealed class ClientProgramTests
{
    private ApiServerProcess _server = null!;

    private static IEnumerable<string> Languages => ClientProgram.Languages;

    [SetUp]
    public void StartServer() => _server = ApiServerProcess.Start();

    [TearDown]
    public void StopServer() => _server.Dispose();

    [TestCaseSource(nameof(Languages))]
    public void Tour_InEachLanguage_PrintsTheSame(string language)
    {
        using RunningCommand tour = ClientProgram.Start("tour", language, _server.Kubeconfig);
        string printed = tour.WaitForEnd().RequireSuccess();
        Assert.That(printed, Is.EqualTo(File.ReadAllText(PeerPrograms.TestData("clients/tour.txt"))));
    }

    [TestCaseSource(nameof(Languages))]
    public void Informer_WhoseConnectionBreaks_MissesNothingAndSeesNothingTwice(string language)
    {
        using var link = new BreakableLink(_server.EndPoint);
        Write("create", "old", "1");
        string kubeconfig = _server.WriteKubeconfig(link.EndPoint);
        using RunningCommand informer = ClientProgram.Start("informer", language, kubeconfig);
        informer.WaitForOutput("added old 1\n");
        Write("create", "a", "1");
        informer.WaitForOutput("added a 1\n");

        link.Break();
        Write("patch", "a", "2");
        _server.Kubectl("delete", "configmap", "old");
        Write("create", "b", "1");
        link.Repair();

        informer.WaitForOutput("added b 1\n");
        Write("patch", "b", "2");
        informer.WaitForOutput("changed b 2\n");
        Assert.That(informer.Output, Is.EqualTo(
            "added old 1\nadded a 1\nchanged a 2\ndeleted old 1\nadded b 1\nchanged b 2\n"));
        Assert.That(link.Broken, Is.Positive);
    }

    private void Write(string verb, string name, string value) => _server.Kubectl(
        verb, "configmap", name,
        verb == "create" ? $"--from-literal=value={value}" : $$$"""--patch={"data":{"value":"{{{value}}}"}}""");
}
