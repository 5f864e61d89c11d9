using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.CredentialManagement;
using Amazon.S3;
using Amazon.S3.Model;
using Keelson.Hosting.Backups;
using Keelson.Hosting.ControlPlane;

namespace Keelson.Cli.Backups;

/// <summary>
/// Encrypted backups in a bucket, named as the local ones with a suffix. Other objects are left alone.
/// </summary>
internal sealed partial class S3Backups(S3Location place) : IBackupCopies
{
    private const string Suffix = ".enc";

    /// <summary>One is in memory. S3 takes 10,000 of them, which is more than a store can hold.</summary>
    private const int PartBytes = 8 << 20;

    /// <summary>Without it, a connection that goes silent would end all further backups.</summary>
    private static readonly TimeSpan TransferTimeout = TimeSpan.FromHours(2);

    /// <summary>The last object that is known to be there, and checked.</summary>
    private string? _copied;

    public Task CopyAsync(string file, int keep, CancellationToken stop)
    {
        string key = place.Folder + Path.GetFileName(file) + Suffix;
        return key == _copied ? Task.CompletedTask : CallAsync(StoreAsync, stop);

        async Task StoreAsync(AmazonS3Client client, CancellationToken cancellation)
        {
            string master = BackupName().Match(key).Groups["master"].Value;
            if (!(await ListAsync(client, master, cancellation)).Contains(key))
            {
                await UploadAsync(client, file, key, cancellation);
            }

            await CheckAsync(client, file, key, cancellation);
            List<string> all = await ListAsync(client, master, cancellation);
            foreach (string old in all.Where(each => each != key).Skip(keep - 1))
            {
                await client.DeleteObjectAsync(place.Bucket, old, cancellation);
            }

            _copied = key;
        }
    }

    /// <summary>Decrypts the object that the location names, or else the newest backup in it.</summary>
    /// <returns>Its URL.</returns>
    /// <exception cref="IOException">There is none, the service fails, or the key is another.</exception>
    public async Task<string> DownloadAsync(Stream plain, CancellationToken stop)
    {
        string key = place.Key;
        await CallAsync(FetchAsync, stop);
        return place.UrlOf(key);

        async Task FetchAsync(AmazonS3Client client, CancellationToken cancellation)
        {
            key = key.EndsWith(Suffix, StringComparison.Ordinal) ? key
                : (await ListAsync(client, master: null, cancellation)).FirstOrDefault()
                    ?? throw new IOException("there is no backup");
            await DecryptAsync(client, key, plain, cancellation);
        }
    }

    [GeneratedRegex(@"(?<master>[^/]+)-(?<time>\d{8}T\d{6}Z)\.tar\.enc$")]
    private static partial Regex BackupName();

    private async Task CallAsync(Func<AmazonS3Client, CancellationToken, Task> work, CancellationToken stop)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        timeout.CancelAfter(TransferTimeout);
        try
        {
            using AmazonS3Client client = Connect();
            await work(client, timeout.Token);
        }
        catch (Exception exception) when (exception is AmazonClientException or AmazonServiceException or IOException
            or HttpRequestException or TimeoutException or InvalidDataException or OperationCanceledException)
        {
            stop.ThrowIfCancellationRequested();
            throw new IOException($"{place.UrlOf(place.Key)}: {exception.Message}", exception);
        }
    }

    private AmazonS3Client Connect()
    {
        var config = new AmazonS3Config
        {
            // Many other services refuse the checksums that the SDK adds by default. Each copy is read back instead.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
            MaxErrorRetry = 2,
        };
        if (place.Endpoint is { } endpoint)
        {
            (config.ServiceURL, config.AuthenticationRegion, config.ForcePathStyle) =
                ($"{endpoint}", place.Region, true);
        }
        else
        {
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(place.Region);
        }

        return place.CredentialsFile is not { } file ? new AmazonS3Client(config)
            : new SharedCredentialsFile(file).TryGetProfile("default", out CredentialProfile? profile)
                && profile.Options is { AccessKey: [_, ..] id, SecretKey: [_, ..] secret } options
                ? new AmazonS3Client(
                    options.Token is [_, ..] token
                        ? new SessionAWSCredentials(id, secret, token)
                        : new BasicAWSCredentials(id, secret),
                    config)
            : throw new IOException($"expected [default] with aws_access_key_id and aws_secret_access_key in {file}");
    }

    /// <summary>The newest first.</summary>
    /// <param name="master">Null for those of all.</param>
    private async Task<List<string>> ListAsync(AmazonS3Client client, string? master, CancellationToken stop)
    {
        var request =
            new ListObjectsV2Request { BucketName = place.Bucket, Prefix = place.Folder + master, Delimiter = "/" };
        List<Match> found = [];
        do
        {
            ListObjectsV2Response page = await client.ListObjectsV2Async(request, stop);
            found.AddRange((page.S3Objects ?? []).Select(static each => BackupName().Match(each.Key)));
            request.ContinuationToken = page.IsTruncated == true ? page.NextContinuationToken : null;
        }
        while (request.ContinuationToken is not null);
        return
        [
            .. found.Where(name => name.Success && (master is null || name.Groups["master"].Value == master))
                .OrderByDescending(static name => name.Groups["time"].Value, StringComparer.Ordinal)
                .Select(name => place.Folder + name.Value),
        ];
    }

    private async Task UploadAsync(AmazonS3Client client, string file, string key, CancellationToken stop)
    {
        var cipher = new BackupCipher(place.KeyFile);
        await using FileStream plain = File.OpenRead(file);
        string id = (await client.InitiateMultipartUploadAsync(place.Bucket, key, stop)).UploadId;
        var completion =
            new CompleteMultipartUploadRequest { BucketName = place.Bucket, Key = key, UploadId = id, PartETags = [] };
        try
        {
            foreach (MemoryStream part in PartsOf(cipher.Encrypt(plain)))
            {
                var request = new UploadPartRequest
                {
                    BucketName = place.Bucket,
                    Key = key,
                    UploadId = id,
                    PartNumber = completion.PartETags.Count + 1,
                    InputStream = part,
                    // Not every service takes a body with signed chunks.
                    UseChunkEncoding = false,
                };
                completion.AddPartETags(await client.UploadPartAsync(request, stop));
            }

            await client.CompleteMultipartUploadAsync(completion, stop);
        }
        catch
        {
            // The parts would cost money for good.
            using var brief = new CancellationTokenSource(TimeSpan.FromSeconds(5));
            await Task.WhenAny(client.AbortMultipartUploadAsync(place.Bucket, key, id, brief.Token));
            throw;
        }
    }

    /// <summary>All but the last have the same size, as some services require.</summary>
    private static IEnumerable<MemoryStream> PartsOf(IEnumerable<ReadOnlyMemory<byte>> pieces)
    {
        (byte[] part, int length) = (new byte[PartBytes], 0);
        foreach (ReadOnlyMemory<byte> piece in pieces)
        {
            int fitting = Math.Min(piece.Length, PartBytes - length);
            piece[..fitting].CopyTo(part.AsMemory(length));
            length += fitting;
            if (fitting < piece.Length)
            {
                yield return new MemoryStream(part, writable: false);
                piece[fitting..].CopyTo(part);
                length = piece.Length - fitting;
            }
        }

        yield return new MemoryStream(part, 0, length, writable: false);
    }

    /// <summary>A copy that is wrong is deleted, and the next attempt writes it again.</summary>
    private async Task CheckAsync(AmazonS3Client client, string file, string key, CancellationToken stop)
    {
        using var hash = SHA256.Create();
        try
        {
            await using (var hashing = new CryptoStream(Stream.Null, hash, CryptoStreamMode.Write))
            {
                await DecryptAsync(client, key, hashing, stop);
            }

            await using FileStream original = File.OpenRead(file);
            if (!(await SHA256.HashDataAsync(original, stop)).SequenceEqual(hash.Hash!))
            {
                throw new IOException($"{key} differs from {file}", new CryptographicException());
            }
        }
        catch (IOException exception) when (exception.InnerException is CryptographicException or ArgumentException)
        {
            await client.DeleteObjectAsync(place.Bucket, key, stop);
            throw;
        }
    }

    private async Task DecryptAsync(AmazonS3Client client, string key, Stream plain, CancellationToken stop)
    {
        var cipher = new BackupCipher(place.KeyFile);
        using GetObjectResponse response = await client.GetObjectAsync(place.Bucket, key, stop);
        await cipher.DecryptAsync(response.ResponseStream, plain, stop);
    }
}
