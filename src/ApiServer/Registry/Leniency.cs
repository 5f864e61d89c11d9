using Keelson.ApiServer.Requests;
using Keelson.Objects.Rules;

namespace Keelson.ApiServer.Registry;

/// <summary>
/// Lenient validation: a cluster may hold objects from before it had some rules, so those rules only warn.
/// </summary>
internal static class Leniency
{
    /// <summary>Turns tolerated errors into warnings, unless other errors refuse the request anyway.</summary>
    public static IReadOnlyList<FieldFault> Apply(IReadOnlyList<FieldFault> errors, ResponseWarnings? warnings)
    {
        FieldFault[] left = [.. errors.Where(static error => !error.IsTolerated)];
        if (left.Length > 0)
        {
            return left;
        }

        foreach (FieldFault error in errors)
        {
            warnings?.Add($"{error.Field}: {error.Message} (a new cluster refuses this)");
        }

        return [];
    }
}
