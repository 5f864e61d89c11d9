using System.Text.Json;
using System.Text.Json.Serialization;
using Keelson.Base.Codec;
using Keelson.Hosting.Text;
using Keelson.NodeAgent;

namespace Keelson.Hosting.Nodes;

/// <summary>
/// A kubelet's CredentialProviderConfig (kubernetes, pkg/credentialprovider/plugin/config.go).
/// </summary>
internal sealed record CredentialProviderFile(
    string ApiVersion, string Kind, IReadOnlyList<CredentialProviderFile.Provider> Providers)
{
    private const string Group = "kubelet.config.k8s.io";
    private const string ProviderGroup = "credentialprovider.kubelet.k8s.io";

    private static readonly string[] Versions = ["v1", "v1beta1", "v1alpha1"];

    /// <param name="path">A file, or a directory of such files.</param>
    /// <param name="programs">The directory with the providers' programs.</param>
    /// <exception cref="FormatException">A file is invalid, or names a program that is missing.</exception>
    public static CredentialProvider[] Read(string path, string programs)
    {
        CredentialProvider[] all = [.. YamlDocument.FilesAt(path).SelectMany(file => ReadFile(file, programs))];
        return all.Length == 0 ? throw new FormatException($"{path} names no provider")
            : all.CountBy(static each => each.Program).FirstOrDefault(static pair => pair.Value > 1).Key is { } twice
                ? throw new FormatException($"{path} names {Path.GetFileName(twice)} twice")
            : all;
    }

    private static bool IsVersionOf(string group, string text) => Versions.Any(each => text == $"{group}/{each}");

    private static CredentialProvider[] ReadFile(string file, string programs)
    {
        try
        {
            CredentialProviderFile? config = YamlDocument.ToJson(File.ReadAllText(file), file)
                .Deserialize(CredentialProviderJson.Default.CredentialProviderFile);
            return config is { Kind: "CredentialProviderConfig" } && IsVersionOf(Group, config.ApiVersion)
                ? [.. config.Providers.Select(provider => Resolve(provider, file, programs))]
                : throw new FormatException($"{file}: expected a CredentialProviderConfig of {Group}/v1");
        }
        catch (Exception exception) when (exception is JsonException or IOException or UnauthorizedAccessException)
        {
            throw new FormatException($"{file}: {exception.Message}", exception);
        }
    }

    private static CredentialProvider Resolve(Provider? provider, string file, string programs)
    {
        string program = Path.GetFullPath(Path.Join(programs, provider?.Name));
        TimeSpan duration = default;
        string? error = provider is null || provider.Name.Contains('/', StringComparison.Ordinal)
                ? "expected the name of a program, without a directory"
            : !File.Exists(program) ? $"there is no program {program}"
            : !IsVersionOf(ProviderGroup, provider.ApiVersion) ? $"expected the apiVersion {ProviderGroup}/v1"
            : provider.MatchImages.Count == 0 ? "matchImages is empty"
            : !GoDuration.TryParse(provider.DefaultCacheDuration, out duration) || duration < TimeSpan.Zero
                ? "expected a defaultCacheDuration such as 12h or 0s"
            : provider.TokenAttributes is not null ? "tokenAttributes are not supported: use the node's own identity"
            : null;
        return error is not null ? throw new FormatException($"{file}: provider {provider?.Name}: {error}")
            : new(program, provider!.ApiVersion, provider.MatchImages, duration)
            {
                Args = provider.Args ?? [],
                Variables = (provider.Env ?? []).GroupBy(static each => each.Name)
                    .ToDictionary(static same => same.Key, static same => same.Last().Value),
            };
    }

    internal sealed record Provider(
        string Name,
        string ApiVersion,
        IReadOnlyList<string> MatchImages,
        string DefaultCacheDuration,
        IReadOnlyList<string>? Args = null,
        IReadOnlyList<Variable>? Env = null,
        JsonElement? TokenAttributes = null);

    internal sealed record Variable(string Name, string Value = "");
}

/// <summary>Generated, as the native program has no reflection.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(CredentialProviderFile))]
internal sealed partial class CredentialProviderJson : JsonSerializerContext;
