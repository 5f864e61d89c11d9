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
