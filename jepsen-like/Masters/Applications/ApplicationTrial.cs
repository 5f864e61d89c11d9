using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters.Checking;
using Keelson.Chaos.Masters.Clients;
using Keelson.Chaos.Masters.Machines;
using Keelson.Objects.CoreV1;

namespace Keelson.Chaos.Masters.Applications;

/// <summary>Takes real applications through what their operators meet. No committed row may be lost.</summary>
/// <param name="testbed">Three masters that run containers.</param>
/// <param name="root">The image's root file system; with ".tar", its layer.</param>
internal sealed class ApplicationTrial(Testbed testbed, RunClock clock, string root, Kubectl kubectl)
{
    private const string Image = "localhost/applications:1";
    private const string Manifest = "applications.yaml";
    private const int Pods = 6;
    private const int WebPort = 30080;

    /// <summary>Long enough for evictions, and for Patroni's lock to expire.</summary>
    private static readonly TimeSpan FullDiskLength = TimeSpan.FromSeconds(75);

    private static readonly HttpClient Http = new() { DefaultRequestHeaders = { ConnectionClose = true } };

    private readonly RowWriter _rows = new(testbed.Machines, root);
    private string _page = "first";

    public async Task<bool> RunAsync()
    {
        using var writing = new CancellationTokenSource();
        var recovery = new RecoveryCheck(testbed, clock, FindUnsettledAsync);
        await InstallAsync();
        await recovery.RunAsync();
        Task writer = _rows.RunAsync(writing.Token);
        foreach (Func<Task> step in (Func<Task>[])[FillDiskAsync, DrainAsync, RestoreAsync, RebootAsync])
        {
            await step();
            await recovery.RunAsync();
            int[] lost = await _rows.FindLostAsync();
            clock.Log($"{_rows.Committed} of {_rows.Attempts} inserts were committed, and {lost.Length} are lost");
            if (lost.Length > 0)
            {
                return false;
            }
        }

        await writing.CancelAsync();
        await writer;
        await WorkloadUser.RemoveAllAsync(testbed.Masters[0].Api);
        return true;
    }

    private async Task InstallAsync()
    {
        clock.Log("importing the image, and starting nginx and PostgreSQL");
        string archive = Path.Combine(Sandbox.Folder, "image.tar");
        TestImage.Write(archive, Image, await File.ReadAllBytesAsync($"{root}.tar"), ["/bin/sh"]);
        testbed.Runtimes.ToList().ForEach(runtime => runtime.Import(archive));
        using var manifest = new StreamReader(GetType().Assembly.GetManifestResourceStream(Manifest)!);
        await File.WriteAllTextAsync(Path.Combine(Sandbox.Folder, Manifest), await manifest.ReadToEndAsync());
        Kubectl("apply", "-f", Path.Combine(Sandbox.Folder, Manifest));
        await _rows.CreateTableAsync();
    }

    private async Task FillDiskAsync()
    {
        TestMachine machine = await FindPrimaryAsync();
        clock.Log($"the disk of {machine.Name}, which has the primary, is full");
        machine.Disk!.Fill(leftBytes: 0);
        await Task.Delay(FullDiskLength);
        await Polling.UntilAsync("PostgreSQL takes writes beside the full disk", _ => _rows.TryInsertAsync());
        machine.Disk.Free();
    }

    private async Task DrainAsync()
    {
        TestMachine machine = await FindPrimaryAsync();
        clock.Log($"{machine.Name}, which has the primary, is drained and rebooted");
        Kubectl("drain", machine.Name, "--timeout=2m");
        machine.TurnOff();
        await Polling.UntilAsync($"PostgreSQL takes writes without {machine.Name}", _ => _rows.TryInsertAsync());
        await machine.TurnOnAsync();
        await testbed.WaitForMastersAsync();
        Kubectl("uncordon", machine.Name);
    }

    /// <summary>As the manual describes it. The pods that outlive it must still get changes.</summary>
    private async Task RestoreAsync()
    {
        clock.Log("the cluster is backed up, stopped and restored");
        string archive = Path.Combine(Sandbox.Folder, "cluster.tar");
        TestMachine first = testbed.Machines[0];
        first.Run("backup", archive);
        await Task.WhenAll(testbed.Servers.Select(static server => server.StopAsync()));
        first.Run("restore", archive);
        first.Server.Start();
        await testbed.Masters[0].WaitUntilServingAsync();
        foreach (MasterMachine master in testbed.Masters.Skip(1))
        {
            master.Machine.Run("leave", "--force");
            master.Machine.Start(testbed.CreateJoinArguments("--master"));
            await master.WaitUntilServingAsync();
        }

        _page = "restored";
        Kubectl("patch", "configmap", "page", "-p", $"data: {{index.html: {_page}}}");
        await Polling.UntilAsync("nginx serves the changed page", ServesPageAsync);
    }

    /// <summary>Only new containers show whether the restore has kept the volumes.</summary>
    private async Task RebootAsync()
    {
        clock.Log("all machines lose their power");
        testbed.Machines.ToList().ForEach(static machine => machine.TurnOff());
        await Task.WhenAll(testbed.Machines.Select(static machine => machine.TurnOnAsync()));
    }

    private async Task<TestMachine> FindPrimaryAsync()
    {
        Endpoints service = await testbed.Masters[0].Api.GetAsync<Endpoints>("default", "db");
        Pod primary = await testbed.Masters[0].Api.GetAsync<Pod>("default", service.Metadata.Annotations!["leader"]);
        return testbed.Machines.Single(machine => machine.Name == primary.Spec.NodeName);
    }

    private async Task<string[]> FindUnsettledAsync(CancellationToken cancellation)
    {
        IReadOnlyList<Pod> pods = (await WorkloadUser.ReadAsync(testbed.Masters[0].Api, cancellation)).Pods;
        return pods.Count(ControlPlaneState.IsReady) != Pods
                ? [$"{Pods} pods should be ready", .. new ControlPlaneState { Pods = pods }.FindUnsettled()]
            : !await ServesPageAsync(cancellation) ? ["nginx serves an old page"]
            : !await _rows.TryInsertAsync() ? ["PostgreSQL takes no writes"]
            : [];
    }

    private async Task<bool> ServesPageAsync(CancellationToken cancellation) =>
        (await Task.WhenAll(testbed.Machines.Select(
            machine => Http.GetStringAsync(new Uri($"http://{machine.Address}:{WebPort}"), cancellation))))
        .All(page => page == _page);

    private void Kubectl(params string[] words) => kubectl.Run(testbed.Machines[0], words);
}
