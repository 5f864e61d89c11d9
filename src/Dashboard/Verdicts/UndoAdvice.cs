using Keelson.Client.History;

namespace Keelson.Dashboard.Verdicts;

/// <summary>What the page says below a deletion.</summary>
/// <param name="Command">Null if there is nothing to bring back.</param>
internal sealed record UndoAdvice(string Text, string? Command)
{
    /// <param name="newest">The last change of the deleted object's name.</param>
    /// <param name="at">The deletion's <see cref="ChangeEntry.RestoreAt"/>.</param>
    public static UndoAdvice Of(ChangeEntry? newest, string at, UndoCommand undo)
    {
        if (newest is null)
        {
            return new("The history no longer has it.", null);
        }

        bool exists = newest.Action is "created" or "updated";
        string command = undo.Write(newest.Resource, newest.Namespace, newest.Name, at, exists);
        return (newest.Resource == UndoCommand.Namespaces, exists) switch
        {
            (false, true) => new("An object of this name exists now, so there is nothing to bring back.", null),
            (true, true) => new("This namespace exists now. To add what it lacks, and change nothing else:", command),
            _ when newest.Action == "deleting" => new("It is still being deleted. To bring it back then:", command),
            (true, _) => new("To bring it back, with all that people made in it but Secrets:", command),
            _ => new("To bring it back:", command),
        };
    }
}
