using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net;
using Keelson.Base.Codec;
using Keelson.Hosting.Flags;

namespace Keelson.Cli.Flags;

/// <summary><c>--cluster-cidr</c>, for each command that gives nodes their ranges.</summary>
internal static class ClusterCidrFlag
{
    /// <summary>Its value is null if it is not given, and otherwise has one network or one of each family.</summary>
    public static Option<IReadOnlyList<IPNetwork>?> Create(string description) =>
        new Option<IReadOnlyList<IPNetwork>?>("--cluster-cidr")
        {
            Description = description,
            Arity = ArgumentArity.ExactlyOne,
            CustomParser = Read,
        }.Shared(FlagSharing.Masters);

    private static List<IPNetwork>? Read(ArgumentResult given)
    {
        List<IPNetwork> ranges = [];
        foreach (string part in given.Tokens[0].Value.Split(',', StringSplitOptions.TrimEntries))
        {
            if (!IPText.TryParseNetwork(IPText.Expand(part), out IPNetwork range)
                || ranges.Exists(other => other.BaseAddress.AddressFamily == range.BaseAddress.AddressFamily))
            {
                given.AddError($"--cluster-cidr: \"{given.Tokens[0].Value}\" is not one range such as 10.244.0.0/16, "
                    + "or one of each family such as 10.244.0.0/16,fd00:10:244::/56");
                return null;
            }

            ranges.Add(range);
        }

        return ranges;
    }
}
