using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Keelson.Base.Codec;

namespace Keelson.Store.Indexes;

/// <summary>Identifies the build of this program by the content of its files, whether they are loaded or not.</summary>
internal static class ProgramBuild
{
    private const int ChunkBytes = 64 << 10;

    public static ulong Hash { get; } = Compute();

    private static ulong Compute()
    {
        try
        {
            ulong hash = 0;
            byte[] chunk = new byte[ChunkBytes];
            foreach (string path in ListFiles().Order(StringComparer.Ordinal))
            {
                using FileStream file = File.OpenRead(path);
                for (int length; (length = file.ReadAtLeast(chunk, ChunkBytes, throwOnEndOfStream: false)) > 0;)
                {
                    hash = Hash64.Compute(chunk.AsSpan(0, length), hash);
                }
            }

            return hash;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Nothing shows that the build is the same, so each start counts as a new one.
            return (ulong)Random.Shared.NextInt64();
        }
    }

    /// <summary>
    /// The assemblies in the program's directory that the host has resolved for it. A single-file or native program has
    /// its assemblies in its executable.
    /// </summary>
    [UnconditionalSuppressMessage("SingleFile", "IL3000", Justification = "The empty location shows a single file.")]
    private static IEnumerable<string> ListFiles()
    {
        IEnumerable<string> assemblies = $"{AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")}"
            .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .Where(static path => path.StartsWith(AppContext.BaseDirectory, StringComparison.Ordinal))
            .Where(File.Exists);
        return Assembly.GetEntryAssembly()?.Location is "" && Environment.ProcessPath is { } executable
            ? assemblies.Append(executable)
            : assemblies;
    }
}
