namespace Keelson.Tools.Processes;

/// <summary>Exit codes of the program.</summary>
internal static class ExitCode
{
    /// <summary>Completed, or stopped by a signal.</summary>
    public const int Success = 0;

    public const int Failure = 1;

    /// <summary>The command line, environment or configuration file is invalid; nothing was started.</summary>
    public const int Usage = 2;

    public const int NoSuchKey = 3;

    /// <summary>The store no longer has a revision that was asked for.</summary>
    public const int Compacted = 4;
}
