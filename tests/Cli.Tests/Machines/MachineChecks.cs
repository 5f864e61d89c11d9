using System.Formats.Tar;
using System.IO.Compression;
using System.Runtime.CompilerServices;

namespace Keelson.Cli.Tests.Machines;

/// <summary>What tests of several topics ask of machines.</summary>
internal static class MachineChecks
{
    /// <summary>Types <c>keelson status</c> until it ends with this code, and has printed all parts.</summary>
    public static async Task ExpectStatusAsync(
        this LoopbackMachines machines, int machine, int code, params string[] parts)
    {
        await machines.UntilAsync($"a status with '{string.Join("', '", parts)}'", async () =>
        {
            (int found, string text) = await machines.RunAsync(machine, "status", "--timeout", "5s");
            Assert.That(text, Does.Not.Contain("Exception"));
            return found == code && parts.All(text.Contains) ? true : throw new IOException(text);
        });
    }

    /// <summary>Unpacks the archive NAME.tar.br beside the caller's file.</summary>
    public static void Unpack(string name, string target, [CallerFilePath] string caller = "")
    {
        Directory.CreateDirectory(target);
        using Stream archive = OpenStored(name, caller);
        TarFile.ExtractToDirectory(archive, target, overwriteFiles: false);
    }

    public static Stream OpenStored(string name, [CallerFilePath] string caller = "") => new BrotliStream(
        File.OpenRead(Path.Combine(Path.GetDirectoryName(caller)!, $"{name}.tar.br")), CompressionMode.Decompress);
}
