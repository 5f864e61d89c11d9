using Keelson.Objects.ResourceV1;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.NodeAgent.Tests.Devices;

/// <summary>Does for tests of a node what the scheduler does.</summary>
internal static class TestDevices
{
    /// <summary>A part of a container: it uses the request "r" of its pod's claim.</summary>
    public const string UsesClaim = ",'resources':{'claims':[{'name':'gpu','request':'r'}]}";

    public static string Limit(int count) => $",'resources':{{'limits':{{'{TestPlugin.Resource}':'{count}'}}}}";

    /// <summary>A part of a pod's spec.</summary>
    public static string Claim(string name) => $",'resourceClaims':[{{'name':'gpu','resourceClaimName':'{name}'}}]";

    /// <summary>Gives a claim the device "a", and reserves it for the pods.</summary>
    public static async Task AllocateAsync(this TestCluster cluster, string name, params Pod[] pods)
    {
        ResourceClaim claim = await cluster.Client.CreateAsync(new ResourceClaim
        {
            Metadata = { Namespace = "default", Name = name },
            Spec = { Devices = { Requests = [new() { Name = "r", Exactly = new() { DeviceClassName = "gpu" } }] } },
        });
        claim.Status.Allocation =
            new() { Devices = { Results = [new() { Request = "r", Driver = "d.io", Pool = "p", Device = "a" }] } };
        claim.Status.ReservedFor =
            [.. pods.Select(static pod => new ResourceClaimConsumerReference
            {
                Resource = "pods",
                Name = pod.Metadata.Name,
                Uid = pod.Metadata.Uid,
            })];
        await cluster.Client.UpdateStatusAsync(claim);
    }

    /// <summary>Reads the node until it has this capacity and allocatable amount of the plugin's resource.</summary>
    public static Task OffersAsync(this TestCluster cluster, string node, int capacity, int allocatable) =>
        UntilAsync(async () =>
        (await cluster.Client.GetAsync<Node>("", node)).Status is var status
        && status.Capacity!.GetValueOrDefault(TestPlugin.Resource).Value == capacity
        && status.Allocatable!.GetValueOrDefault(TestPlugin.Resource).Value == allocatable);

    public static async Task UntilAsync(Func<Task<bool>> isSo)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while (!await isSo())
        {
            await Task.Delay(20, deadline.Token);
        }
    }
}
