using System.Text.RegularExpressions;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters.Clients;
using Keelson.Chaos.Masters.Machines;
using Keelson.Objects.AdmissionregistrationV1;

namespace Keelson.Chaos.Masters;

/// <summary>
/// Breaks the cluster while every process keeps running and responding. <c>keelson status</c> has to name the machine,
/// and the commands in its advice have to work as they are printed.
/// </summary>
internal sealed partial class QuietOutage(Testbed testbed, RunClock clock, StatusAudit audit, Kubectl kubectl)
{
    /// <exception cref="TimeoutException">The status does not report a fault, or its advice fails.</exception>
    public async Task RunAsync(Random random)
    {
        TestMachine[] nodes = [.. testbed.Machines.Where(static machine => machine.Runtime is not null)];
        TestMachine master = testbed.Masters[random.Next(testbed.Masters.Count)].Machine;
        await WithoutWebhookAsync(master);
        if (nodes.Length < 2)
        {
            return;
        }

        TestMachine node = nodes[random.Next(nodes.Length)];
        // A node would open its way past a rule that drops a whole protocol.
        string[] rules = ["forward tcp dport > 0 drop", "input udp dport 53 drop"];
        await WithRuleAsync(master, node, rules[random.Next(rules.Length)].Split(' ', 2));

        clock.Log($"the probe pod of {node.Name} loses its link, and only the advice mends that");
        string address = node.Type($"{KubectlOf(master)} get pods -n {ProbePods.NamespaceName} -l app={node.Name} "
            + "-o jsonpath={.items[0].status.podIP}");
        node.Type($"ip link set $(ip route get {address} | grep -oE 'keel[0-9a-f]+') down");
        await RequireFaultAsync(master, node.Name);
    }

    [GeneratedRegex(@"^FAULT (?<text>.*)\n +-> (?<advice>.*)$", RegexOptions.Multiline)]
    private static partial Regex Fault();

    [GeneratedRegex("`(?<words>kubectl [^`]*)`")]
    private static partial Regex Command();

    private string KubectlOf(TestMachine master) => string.Join(' ', kubectl.LineOf(master));

    private async Task WithoutWebhookAsync(TestMachine master)
    {
        clock.Log("a webhook for new pods is gone");
        var webhook = new ValidatingWebhookConfiguration { Metadata = { Name = "gone" }, Webhooks = [] };
        webhook.Webhooks.Add(new()
        {
            Name = "gone.example.com",
            AdmissionReviewVersions = ["v1"],
            SideEffects = "None",
            ClientConfig = { Service = new() { Namespace = "default", Name = "absent" } },
            Rules = [new() { Operations = ["CREATE"], ApiGroups = [""], ApiVersions = ["v1"], Resources = ["pods"] }],
        });
        await WorkloadUser.ApplyAsync(testbed.Masters[0].Api, webhook);
        await RequireFaultAsync(master, "gone.example.com");
        await testbed.Masters[0].Api.DeleteAsync(webhook);
    }

    /// <param name="rule">A hook, and a rule of nftables for it.</param>
    private async Task WithRuleAsync(TestMachine master, TestMachine node, string[] rule)
    {
        clock.Log($"the firewall of {node.Name} gets the rule \"{rule[1]}\" at {rule[0]}");
        node.Type($"nft 'add table inet quiet; add chain inet quiet c {{ type filter hook {rule[0]} priority -50; }}; "
            + $"add rule inet quiet c {rule[1]}'");
        await RequireFaultAsync(master, node.Name);
        node.Type("nft delete table inet quiet");
    }

    /// <param name="culprit">What a fault has to name.</param>
    private async Task RequireFaultAsync(TestMachine master, string culprit)
    {
        await Polling.UntilAsync("the clients fail", async _ => await audit.FindProblemAsync() is not null);
        string status = await RecoveryCheck.ReadStatusAsync(master) ?? "";
        Match[] faults = [.. Fault().Matches(status).Cast<Match>()];
        if (!faults.Any(fault => fault.Groups["text"].Value.Contains(culprit, StringComparison.Ordinal)))
        {
            throw new TimeoutException($"clients fail, but keelson status has no fault that names {culprit}: {status}");
        }

        IEnumerable<string> commands =
            from fault in faults
            from Match command in Command().Matches(fault.Groups["advice"].Value)
            select command.Groups["words"].Value;
        foreach (string command in commands.Distinct())
        {
            clock.Log($"following the advice: {command}");
            try
            {
                master.Type($"PATH={Path.GetDirectoryName(kubectl.LineOf(master)[0])}:$PATH; {command}");
            }
            catch (InvalidOperationException exception)
            {
                throw new TimeoutException($"the advice of keelson status fails: {exception.Message}", exception);
            }
        }
    }
}
