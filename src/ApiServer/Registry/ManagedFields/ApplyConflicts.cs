using System.Text;
using Keelson.ApiServer.Requests;
using Keelson.Objects.ManagedFields;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Registry.ManagedFields;

/// <summary>
/// Reports the managers that conflict with an apply (apimachinery, util/managedfields/internal/conflict.go).
/// </summary>
internal static class ApplyConflicts
{
    /// <summary>
    /// The list of paths is cut at this length, since each path repeats the prefix that it shares with others.
    /// </summary>
    private const int CharactersMax = 256 * 1024;

    public static StatusError Refuse(List<(ManagerId Manager, FieldSet Fields)> conflicts)
    {
        int count = conflicts.Sum(static conflict => conflict.Fields.Count());
        List<StatusCause> causes = [];
        var lines = new StringBuilder();
        foreach ((string manager, FieldSet fields) in conflicts.Select(
            static conflict => (conflict.Manager.ToString(), conflict.Fields))
            .OrderBy(static entry => entry.Item1, StringComparer.Ordinal)
            .TakeWhile(_ => lines.Length < CharactersMax))
        {
            string message = $"conflict with {manager}";
            lines.Append(lines.Length > 0 ? "\n" : "").Append("conflicts with ").Append(manager).Append(':');
            Visit(fields, new StringBuilder(), path =>
            {
                causes.Add(new StatusCause { Reason = "FieldManagerConflict", Message = message, Field = path });
                return lines.Append("\n- ").Append(path).Length + (causes.Count * message.Length) < CharactersMax;
            });
        }

        string text = count == 1
            ? $"1 conflict: {causes[0].Message}: {causes[0].Field}"
            : $"{count} conflicts: {lines}{(causes.Count < count ? $"\nand {count - causes.Count} more" : "")}";
        return new StatusError(409, "Conflict", $"Apply failed with {text}") { Causes = causes };
    }

    /// <summary>The paths of one level come before those below it. Ends when the visitor returns false.</summary>
    private static bool Visit(FieldSet set, StringBuilder path, Func<string, bool> visit)
    {
        foreach ((string step, FieldSet below) in set.Children)
        {
            if (below.IsMember && !visit($"{path}{PathSteps.Describe(step)}"))
            {
                return false;
            }
        }

        int length = path.Length;
        foreach ((string step, FieldSet below) in set.Children)
        {
            if (!below.Children.IsEmpty && !Visit(below, path.Append(PathSteps.Describe(step)), visit))
            {
                return false;
            }

            path.Length = length;
        }

        return true;
    }
}
