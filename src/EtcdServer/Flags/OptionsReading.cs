using System.Diagnostics.CodeAnalysis;
using Keelson.StoreServer.Options;

namespace Keelson.EtcdServer.Flags;

/// <summary>The result of parsing a command line.</summary>
[SuppressMessage("Design", "CA1034", Justification = "The closed set of outcomes reads best in one place.")]
public abstract record OptionsReading
{
    private OptionsReading()
    {
    }

    /// <summary>Start; the warnings belong into the log.</summary>
    public sealed record Serve(StoreServerOptions Options, IReadOnlyList<string> Warnings) : OptionsReading;

    public sealed record ShowHelp : OptionsReading;

    public sealed record ShowVersion : OptionsReading;

    /// <summary>
    /// All errors that were found; <paramref name="ShowUsage"/> is set after a syntax error, as in Go.
    /// </summary>
    public sealed record Refuse(IReadOnlyList<string> Faults, bool ShowUsage) : OptionsReading;
}
