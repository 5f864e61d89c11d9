using System.CommandLine;
using Keelson.Cli.Backups;
using Keelson.Cli.Flags;
using Keelson.Cli.Help;
using Keelson.Hosting.Backups;

namespace Keelson.Cli.Commands;

/// <summary>What <c>keelson restore</c> reads: an archive, an encrypted one, or one in S3.</summary>
internal sealed class RestoreInput
{
    private readonly S3Flags _s3 = new();
    private readonly Option<string> _config = ConfigFile.CreateFlag();

    public void AddTo(Command command)
    {
        command.Add(_config);
        _s3.AddTo(command, HelpGroup.Store);
    }

    /// <summary>Calls the function with the path of a plain archive, which may be temporary.</summary>
    /// <exception cref="FormatException">A flag is missing.</exception>
    public async Task<int> OpenAsync(
        ParseResult flags, string source, Func<string, Task<int>> use, CancellationToken stop)
    {
        bool isRemote = S3Location.IsUrl(source);
        if (!isRemote && !(File.Exists(source) && BackupCipher.IsEncrypted(source)))
        {
            return await use(Path.GetFullPath(source));
        }

        string[] config =
            flags.GetResult(_config) is { Implicit: false } ? [ConfigFile.Flag, flags.GetValue(_config)!] : [];
        string? Configured(string flag) => ConfigFile.Find(config, flag);
        // Only its owner can enter it.
        DirectoryInfo folder = Directory.CreateTempSubdirectory("keelson-restore-");
        try
        {
            string path = Path.Combine(folder.FullName, "backup.tar");
            await using (FileStream plain = File.Create(path))
            {
                await (isRemote
                    ? DownloadAsync(_s3.Read(flags, source, Configured), plain, stop)
                    : DecryptAsync(source, new BackupCipher(_s3.ReadKeyFile(flags, Configured)), plain, stop));
            }

            return await use(path);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task DownloadAsync(S3Location place, Stream plain, CancellationToken stop)
    {
        await Console.Out.WriteLineAsync($"downloading from {place.UrlOf(place.Key)}");
        string url = await new S3Backups(place, TimeProvider.System).DownloadAsync(plain, stop);
        await Console.Out.WriteLineAsync($"decrypted {url}");
    }

    private static async Task DecryptAsync(string file, BackupCipher cipher, Stream plain, CancellationToken stop)
    {
        await using FileStream encrypted = File.OpenRead(file);
        await cipher.DecryptAsync(encrypted, plain, stop);
    }
}
