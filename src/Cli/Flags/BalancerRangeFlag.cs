using System.Net;
using Keelson.Controllers.Balancers;

namespace Keelson.Cli.Flags;

/// <summary><c>--load-balancer-range</c>, for each command that has the controllers.</summary>
internal static class BalancerRangeFlag
{
    /// <summary>Reserved for documentation (RFC 5737, RFC 3849), so no real network has them.</summary>
    public const string ForOneMachine = "203.0.113.0/24,2001:db8:113::/120";

    private const string Name = FlagNames.BalancerRange;

    /// <summary>The option's value is null if the flag is not given.</summary>
    /// <param name="otherwise">A sentence on what happens then.</param>
    public static Option<BalancerAddresses?> Create(string otherwise) => new Option<BalancerAddresses?>(Name)
    {
        Description = "Addresses for LoadBalancer Services: comma-separated CIDRs or ranges, such as "
            + $"192.168.1.240-192.168.1.249, or none. {otherwise}",
        Arity = ArgumentArity.ExactlyOne,
        CustomParser = Read,
    }.Shared(FlagSharing.Masters);

    /// <summary>Null unless the pool has an address that a pod or a cluster IP could have.</summary>
    public static string? FindOverlap(BalancerAddresses? pool, IEnumerable<IPNetwork> others) =>
        others.Where(network => pool?.Overlaps(network) == true).Select(network =>
            $"{Name} {pool} overlaps {network}, which is for pods or cluster IPs: use disjoint ranges")
        .FirstOrDefault();

    private static BalancerAddresses? Read(ArgumentResult given)
    {
        try
        {
            return given.Tokens[0].Value == "none" ? BalancerAddresses.Empty : BalancerAddresses.Parse(
                given.Tokens[0].Value);
        }
        catch (FormatException exception)
        {
            given.AddError($"{Name}: {exception.Message}");
            return null;
        }
    }
}
