using Keelson.Hosting.ControlPlane;
using Keelson.Machines;
using Keelson.Objects.CoreV1;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.Hosting.Tests;

/// <summary>A directory and a clock that only the test moves.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal abstract class HostFixture : IDisposable
{
    protected string Root { get; } = Directory.CreateTempSubdirectory("keelson-host-").FullName;

    /// <summary>It starts at the real time, by which TLS checks certificates.</summary>
    protected FakeTimeProvider Clock { get; } = new(DateTimeOffset.UtcNow);

    protected ControlPlaneOptions Options => new() { DataDirectory = Root };

    public void Dispose() => Directory.Delete(Root, recursive: true);

    protected static PodSpec WebPod() => new() { Containers = [new() { Name = "web", Image = "nginx" }] };

    protected Task<ControlPlaneHost> StartAsync(ControlPlaneOptions options) =>
        MasterAdministration.StartMasterAsync(options, new HostContext(Clock));

    /// <summary>Returns when pods can be created.</summary>
    protected async Task<ControlPlaneHost> StartWithAccountsAsync(ControlPlaneOptions options)
    {
        ControlPlaneHost host = await StartAsync(options);
        await AdvanceUntilAsync(TimeSpan.FromMilliseconds(100), async () =>
            await host.Admin.FindAsync<ServiceAccount>("default", "default") is not null
            && await host.Admin.FindAsync<ServiceAccount>("kube-system", "default") is not null);
        return host;
    }

    protected Task AdvanceUntilAsync(TimeSpan step, Func<bool> isDone) =>
        AdvanceUntilAsync(step, () => Task.FromResult(isDone()));

    protected async Task AdvanceUntilAsync(TimeSpan step, Func<Task<bool>> isDone)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (!await isDone())
        {
            Clock.Advance(step);
            await Task.Delay(20, deadline.Token);
        }
    }
}
