using System.Text;
using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Files;

namespace Keelson.NodeAgent.Volumes;

/// <summary>
/// The files of volumes that show objects of the API: ConfigMaps, Secrets and the pod itself (kubernetes, pkg/volume:
/// configmap, secret, downwardapi, projected).
/// </summary>
internal static class VolumeFiles
{
    /// <summary>rw-r--r--</summary>
    private const int DefaultMode = 420;

    /// <summary>Null for volumes of other kinds.</summary>
    /// <exception cref="ConfigException">An object or a key is missing.</exception>
    public static IReadOnlyList<VolumeFile>? Of(Volume volume, Pod pod, PodInputs inputs) => volume switch
    {
        { ConfigMap: { } map } => [.. Of(map, map.DefaultMode, inputs)],
        { Secret: { } secret } => [.. Of(secret, secret.DefaultMode, inputs)],
        { DownwardAPI: { } downward } => [.. Of(downward.Items, downward.DefaultMode, pod, inputs)],
        { Projected: { } projected } =>
            [.. (projected.Sources ?? []).SelectMany(projection => Of(projection, projected.DefaultMode, pod, inputs))],
        _ => null,
    };

    /// <summary>The agent writes the volume's files, and containers only read them.</summary>
    public static bool IsWrittenByAgent(Volume volume) => volume.ConfigMap is not null || IsKeptInMemory(volume);

    /// <summary>The volume's files may be secret, and never touch the disk.</summary>
    public static bool IsKeptInMemory(Volume volume) =>
        volume is { Secret: not null } or { Projected: not null } or { DownwardAPI: not null };

    /// <summary>The ConfigMaps that volumes show.</summary>
    public static IEnumerable<string> ConfigMapsOf(IEnumerable<Volume> volumes) => volumes
        .SelectMany(static volume => (volume.Projected?.Sources ?? []).Select(static source => source.ConfigMap?.Name)
            .Append(volume.ConfigMap?.Name))
        .OfType<string>().Distinct();

    /// <inheritdoc cref="ConfigMapsOf"/>
    public static IEnumerable<string> SecretsOf(IEnumerable<Volume> volumes) => volumes
        .SelectMany(static volume => (volume.Projected?.Sources ?? []).Select(static source => source.Secret?.Name)
            .Append(volume.Secret?.SecretName))
        .OfType<string>().Distinct();

    private static IEnumerable<VolumeFile> Of(VolumeProjection source, int? mode, Pod pod, PodInputs inputs) =>
        source switch
        {
            { ConfigMap: { } map } => Of(
                new ConfigMapVolumeSource { Name = map.Name, Items = map.Items, Optional = map.Optional },
                mode,
                inputs),
            { Secret: { } secret } => Of(
                new SecretVolumeSource { SecretName = secret.Name, Items = secret.Items, Optional = secret.Optional },
                mode,
                inputs),
            { DownwardAPI: { } downward } => Of(downward.Items, mode, pod, inputs),
            { ServiceAccountToken: { } token } => [Of(token, mode, pod.Spec, inputs)],
            _ => throw new ConfigException("this node has no such source for projected volumes"),
        };

    /// <summary>If the containers' user is known, only that user can read the token.</summary>
    private static VolumeFile Of(ServiceAccountTokenProjection token, int? mode, PodSpec spec, PodInputs inputs)
    {
        long? user = SecuritySettings.CommonUserOf(spec);
        return new VolumeFile(
            token.Path,
            Encoding.UTF8.GetBytes(inputs.Tokens.GetValueOrDefault(TokenPurpose.Of(token), "")),
            user is null && spec.SecurityContext?.FsGroup is null ? ModeOf(null, mode) : FileModes.Private)
        {
            Owner = (uint?)user,
        };
    }

    private static IEnumerable<VolumeFile> Of(ConfigMapVolumeSource source, int? mode, PodInputs inputs)
    {
        ConfigMap? map = PodReferences.Find(inputs.ConfigMaps, "configmap", source.Name, source.Optional);
        var contents = (map?.Data ?? []).ToDictionary(
            static pair => pair.Key, static pair => Encoding.UTF8.GetBytes(pair.Value));
        foreach ((string key, byte[] value) in map?.BinaryData ?? [])
        {
            contents[key] = value;
        }

        return Choose(contents, source.Items, mode, source.Optional, "configmap references non-existent config key");
    }

    private static IEnumerable<VolumeFile> Of(SecretVolumeSource source, int? mode, PodInputs inputs)
    {
        Secret? secret = PodReferences.Find(inputs.Secrets, "secret", source.SecretName, source.Optional);
        return Choose(secret?.Data ?? [], source.Items, mode, source.Optional, "references non-existent secret key");
    }

    /// <summary>All keys, or those that are asked for, under the names that they are asked for.</summary>
    private static IEnumerable<VolumeFile> Choose(
        Dictionary<string, byte[]> contents, List<KeyToPath>? items, int? mode, bool? isOptional, string error)
    {
        if (items is not { Count: > 0 })
        {
            return contents.Select(pair => new VolumeFile(pair.Key, pair.Value, ModeOf(null, mode)));
        }

        List<VolumeFile> files = [];
        foreach (KeyToPath item in items)
        {
            if (contents.TryGetValue(item.Key, out byte[]? content))
            {
                files.Add(new VolumeFile(item.Path, content, ModeOf(item.Mode, mode)));
            }
            else if (isOptional != true)
            {
                throw new ConfigException($"{error}: {item.Key}");
            }
        }

        return files;
    }

    private static IEnumerable<VolumeFile> Of(
        List<DownwardAPIVolumeFile>? items, int? mode, Pod pod, PodInputs inputs) => (items ?? []).Select(item =>
        {
            string text = item.FieldRef is { } field ? DownwardValues.Field(field.FieldPath, pod, inputs)
                : item.ResourceFieldRef is { } resource ? DownwardValues.Resource(resource, pod, null, inputs)
                : "";
            return new VolumeFile(item.Path, Encoding.UTF8.GetBytes(text), ModeOf(item.Mode, mode));
        });

    private static UnixFileMode ModeOf(int? own, int? common) => (UnixFileMode)(own ?? common ?? DefaultMode);
}
