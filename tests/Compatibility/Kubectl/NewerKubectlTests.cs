using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Kubectl;

/// <summary>
/// Goal: a newer kubectl shows the same as the one of <see cref="KubectlScriptTests"/>. It plays the scripts whose
/// requests change from version to version.
/// </summary>
[Parallelizable(ParallelScope.Children)]
internal sealed class NewerKubectlTests
{
    private ApiServerProcess _server = null!;

    [OneTimeSetUp]
    public void StartServer()
    {
        if (PeerPrograms.NewerKubectl is null)
        {
            Assert.Ignore("this system has no newer kubectl");
        }

        _server = ApiServerProcess.Start();
    }

    [OneTimeTearDown]
    public void StopServer() => _server?.Dispose();

    [TestCase("explain")]
    [TestCase("manifests")]
    [TestCase("patches")]
    [TestCase("server")]
    public void Script_Played_ShowsTheSame(string script) =>
        KubectlScript.Play(PeerPrograms.NewerKubectl!, _server, "kubectl", script);
}
