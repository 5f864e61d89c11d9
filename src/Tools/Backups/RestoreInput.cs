using Keelson.Hosting.Backups;

namespace Keelson.Tools.Backups;

/// <summary>What <c>keelson restore</c> reads: an archive, an encrypted one, or one in S3.</summary>
/// <param name="locate">Completes the URL of a backup in S3.</param>
/// <param name="findKeyFile">Called only for an encrypted file.</param>
internal sealed class RestoreInput(Func<string, S3Location> locate, Func<string> findKeyFile)
{
    /// <summary>Calls the function with the path of a plain archive, which may be temporary.</summary>
    /// <exception cref="FormatException">A flag is missing.</exception>
    public async Task<int> OpenAsync(string source, Func<string, Task<int>> use, CancellationToken stop)
    {
        bool isRemote = S3Location.IsUrl(source);
        if (!isRemote && !(File.Exists(source) && BackupCipher.IsEncrypted(source)))
        {
            return await use(Path.GetFullPath(source));
        }

        // The archive has the cluster's keys, and only this user can enter the folder.
        DirectoryInfo folder = Directory.CreateTempSubdirectory("keelson-restore-");
        try
        {
            string path = Path.Combine(folder.FullName, "backup.tar");
            await using (FileStream plain = File.Create(path))
            {
                if (isRemote)
                {
                    await DownloadAsync(locate(source), plain, stop);
                }
                else
                {
                    await DecryptAsync(source, new BackupCipher(findKeyFile()), plain, stop);
                }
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
