using System.Text;
using System.Text.RegularExpressions;

namespace Keelson.Client.History;

/// <summary>Writes the line for a shell that undoes a deletion. Both of its commands name the cluster.</summary>
/// <param name="Kubeconfigs">Empty to leave the choice to the shell's environment.</param>
/// <param name="Context">Null for the current one.</param>
internal sealed partial record UndoCommand(IReadOnlyList<string> Kubeconfigs, string? Context)
{
    public const string Namespaces = "namespaces";

    /// <summary>
    /// <c>kubectl create</c> refuses an object that exists again, which <c>apply</c> would overwrite. A namespace that
    /// is gone needs <c>apply</c>, because controllers make some of its objects at once.
    /// </summary>
    public string Write(string resource, string space, string name, string at, bool exists = false)
    {
        string[] scope = space.Length > 0 ? ["-n", space] : [];
        string[] what = resource == Namespaces ? ["-n", name] : [$"{resource}/{name}", .. scope];
        string[] verb = resource == Namespaces && !exists ? ["apply"] : ["create", "--save-config"];
        return $"{Join(["keelson", "history", .. what, "--at", at])} | {Join(["kubectl", .. verb, "-f", "-"])}";
    }

    /// <summary>What cannot be seen is spelt out, so that the line is the same on a screen and in a shell.</summary>
    private static string Quote(string word) => Plain().IsMatch(word) ? word : string.Concat(
        Invisible().Split(word).Select(static (part, index) => part switch
        {
            "" => "",
            _ when index % 2 == 0 => $"'{part.Replace("'", @"'\''", StringComparison.Ordinal)}'",
            // A command substitution would drop it.
            "\n" => @"$'\n'",
            _ => $"\"$(printf '{string.Concat(Encoding.UTF8.GetBytes(part).Select(Octal))}')\"",
        }));

    private static string Octal(byte value) => $"\\{Convert.ToString(value, 8).PadLeft(3, '0')}";

    [GeneratedRegex(@"\A[A-Za-z0-9_./:=@,+-]+\z")]
    private static partial Regex Plain();

    [GeneratedRegex(@"(\n|[\p{C}\p{Z}-[ \n]]+)")]
    private static partial Regex Invisible();

    /// <summary>No flag takes several kubeconfigs.</summary>
    private string Join(string[] words)
    {
        string[] file = Kubeconfigs is [var only] ? ["--kubeconfig", only] : [];
        string[] context = Context is { Length: > 0 } ? ["--context", Context] : [];
        return (Kubeconfigs.Count > 1 ? $"KUBECONFIG={Quote(string.Join(':', Kubeconfigs))} " : "")
            + string.Join(' ', words.Concat(file).Concat(context).Select(Quote));
    }
}
