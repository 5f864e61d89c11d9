using System.Globalization;
using Keelson.Client.Machines;

namespace Keelson.Hosting.Local;

/// <summary>
/// A name that a machine has lost. Each master lists these in a file, so that a restore can say which removals it
/// undoes even when the store is damaged.
/// </summary>
/// <param name="After">See <see cref="KnownMachine.ShutOutAfter"/>.</param>
internal sealed record RevokedMachine(string Name, long After)
{
    public static RevokedMachine[] ReadAll(string directory) =>
    [
        .. from line in HintFile.Revoked.Read(directory)
           let words = line.Split(' ')
           where words.Length == 2 && long.TryParse(words[1], CultureInfo.InvariantCulture, out _)
           select new RevokedMachine(words[0], long.Parse(words[1], CultureInfo.InvariantCulture)),
    ];

    public static void Save(string directory, IEnumerable<KnownMachine> machines, Action<string> warn)
    {
        string[] lines =
        [
            .. machines.Where(static machine => machine.ShutOutAfter is not null)
                .Select(static machine => $"{machine.Name} {machine.ShutOutAfter}").Order(StringComparer.Ordinal),
        ];
        if (!lines.SequenceEqual(HintFile.Revoked.Read(directory)))
        {
            HintFile.Revoked.TryWrite(directory, lines, warn);
        }
    }
}
