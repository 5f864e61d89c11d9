namespace Keelson.Cli.Tests.Nodes;

/// <summary>When a machine goes down, its container runtime may end first.</summary>
[NonParallelizable]
[Category("Native")]
internal sealed class LostRuntimeTests
{
    [Test]
    public async Task Up_WithoutItsContainerRuntime_StopsInOrder()
    {
        if (TestContainerd.Error is { } error)
        {
            Assert.Ignore(error);
        }

        string directory = Directory.CreateTempSubdirectory("keelson-node-").FullName;
        try
        {
            KeelsonProcess server;
            await using (TestContainerd containerd = await TestContainerd.StartAsync())
            {
                // The machine's proxy must not come between a node and its runtime.
                server = KeelsonProcess.StartWrapped("env", [
                    "-u", "no_proxy", "-u", "NO_PROXY", "http_proxy=http://127.0.0.1:1", .. KeelsonProcess.Program,
                    "up", "--data-dir", directory, "--api-port", "0", "--container-runtime-endpoint",
                    containerd.Socket, .. KeelsonProcess.WithoutNetwork,
                ]);
                await server.WaitForLineAsync("ready");
            }

            using (server)
            {
                server.Terminate();
                Assert.That(await server.WaitForExitAsync(), Is.Zero, server.Text);
                Assert.That(server.Text, Does.Contain("pods of this node may still be running"));
            }
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }
}
