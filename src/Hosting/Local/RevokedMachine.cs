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
    /// <summary>The hash of the latest certificate of the machine that has the name since; null for none.</summary>
    public string? Certificate { get; init; }

    public static RevokedMachine[] ReadAll(string directory) => Read(HintFile.Revoked, directory);

    /// <summary>Those that the cluster knew before it was last restored on this master.</summary>
    public static RevokedMachine[] ReadFormer(string directory) => Read(HintFile.RevokedBeforeRestore, directory);

    /// <summary>For a restore: also the removals that the last one has undone, unless they were repeated.</summary>
    public static RevokedMachine[] ReadWithFormer(string directory) =>
        [.. ReadAll(directory), .. ReadFormer(directory).Select(static each => each with { Certificate = null })];

    public static void SaveAsFormer(string directory, IEnumerable<RevokedMachine> machines) =>
        HintFile.RevokedBeforeRestore.Write(
            directory,
            LinesOf(machines.OrderByDescending(static each => each.After).DistinctBy(static each => each.Name)));

    /// <summary>The names whose loss a backup of this revision does not know of.</summary>
    public static string[] NamesAfter(long revision, IEnumerable<RevokedMachine> machines) =>
    [
        .. machines.Where(machine => machine.After >= revision).Select(static machine => machine.Name).Distinct()
            .Order(StringComparer.Ordinal),
    ];

    public static void Save(string directory, IEnumerable<KnownMachine> machines, Action<string> warn)
    {
        string[] lines = LinesOf(
            from machine in machines
            where machine.ShutOutAfter is not null
            select new RevokedMachine(machine.Name, machine.ShutOutAfter!.Value)
            {
                Certificate = machine.Certificates is [var latest, ..] ? latest : null,
            });
        if (!lines.SequenceEqual(HintFile.Revoked.Read(directory)))
        {
            HintFile.Revoked.TryWrite(directory, lines, warn);
        }
    }

    private static string[] LinesOf(IEnumerable<RevokedMachine> machines) =>
    [
        .. machines.Select(static each => $"{each.Name} {each.After} {each.Certificate}".TrimEnd())
            .Order(StringComparer.Ordinal),
    ];

    private static RevokedMachine[] Read(HintFile file, string directory) =>
    [
        .. from line in file.Read(directory)
           let words = line.Split(' ')
           where words.Length >= 2 && long.TryParse(words[1], CultureInfo.InvariantCulture, out _)
           select new RevokedMachine(words[0], long.Parse(words[1], CultureInfo.InvariantCulture))
           {
               Certificate = words.ElementAtOrDefault(2),
           },
    ];
}
