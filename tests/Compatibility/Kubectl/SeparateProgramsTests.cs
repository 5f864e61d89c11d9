using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Kubectl;

/// <summary>
/// Goal: controllers and scheduler also work as programs of their own, and another takes over from each.
/// </summary>
public sealed class SeparateProgramsTests
{
    [Test]
    public void Programs_TurnADeploymentIntoPods_AndAreReplaced()
    {
        using ApiServerProcess server = ApiServerProcess.StartWithNodesOnly();
        using RunningCommand controllers = Start(server, "controllers");
        using RunningCommand scheduler = Start(server, "scheduler");
        server.Kubectl("create", "deployment", "web", "--image=web:1", "--replicas=3");
        server.Kubectl("rollout", "status", "deployment", "web", "--timeout=60s");

        // The next ones are waiting already; the lease is given back at the end, so that they begin at once.
        using RunningCommand nextControllers = Start(server, "controllers");
        using RunningCommand nextScheduler = Start(server, "scheduler");
        controllers.Terminate();
        scheduler.Terminate();
        Assert.That((controllers.WaitForEnd().ExitCode, scheduler.WaitForEnd().ExitCode), Is.EqualTo((0, 0)));
        server.Kubectl("scale", "deployment", "web", "--replicas=5");
        server.Kubectl("rollout", "status", "deployment", "web", "--timeout=60s");
        string leader = server.Kubectl(
            "get", "lease", "kube-scheduler", "-n", "kube-system", "-o", "jsonpath={.spec.leaseTransitions}");
        Assert.That(leader.Trim(), Is.EqualTo("1"));
    }

    private static RunningCommand Start(ApiServerProcess server, string role)
    {
        RunningCommand command =
            RunningCommand.Start(PeerPrograms.Keelson([role, "--kubeconfig", server.AdminKubeconfig]));
        Assert.That(command.WaitForOutput("started"), Is.True, () => command.Errors);
        return command;
    }
}
