using System.Net;

namespace Keelson.Cli.Flags;

/// <summary><c>--cluster-cidr</c>, for each command that gives nodes their ranges.</summary>
internal static class ClusterCidrFlag
{
    /// <summary>
    /// The option's value is null if the flag is not given, and otherwise has one network or one of each family.
    /// </summary>
    public static Option<IReadOnlyList<IPNetwork>?> Create(string description) =>
        new Option<IReadOnlyList<IPNetwork>?>(FlagNames.PodRanges)
        {
            Description = description,
            Arity = ArgumentArity.ExactlyOne,
            CustomParser = Read,
        }.Shared(FlagSharing.Masters);

    private static IPNetwork[]? Read(ArgumentResult given)
    {
        IPNetwork[]? ranges = ClusterRanges.ParseOnePerFamily(given.Tokens[0].Value);
        if (ranges is null)
        {
            given.AddError($"--cluster-cidr: \"{given.Tokens[0].Value}\" is not one range such as 10.244.0.0/16, "
                + "or one of each family such as 10.244.0.0/16,fd00:10:244::/56");
        }

        return ranges;
    }
}
