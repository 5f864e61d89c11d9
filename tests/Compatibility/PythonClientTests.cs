using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility;

/// <summary>
/// Runs the same program with Python's etcd3 client against two fresh servers; the output must be equal.
/// </summary>
[Category("System")]
public sealed class PythonClientTests
{
    [Test]
    public void Program_OnTwoRealServers_PrintsTheSame()
    {
        using EtcdProcess first = EtcdProcess.StartNew();
        using EtcdProcess second = EtcdProcess.StartNew();

        string expected = Run(first);
        TestContext.Out.WriteLine(expected);

        Assert.That(expected, Does.Contain("watch saw all: True"));
        Assert.That(Run(second), Is.EqualTo(expected));
    }

    private static string Run(EtcdApiProcess server) =>
        RunningCommand.Run(
            PeerPrograms.Python,
            [PeerPrograms.TestData("client.py"), server.Endpoint],
            environment: new Dictionary<string, string>
            {
                ["PYTHONPATH"] = PeerPrograms.PythonPath,
                ["PYTHONDONTWRITEBYTECODE"] = "1",
            }).RequireSuccess();
}
