using System.Text;
using System.Text.Json.Serialization.Metadata;
using Keelson.ApiServer.Admission.Configuration;
using Keelson.ApiServer.Authentication.Configuration;

namespace Keelson.ApiServer.Pipeline.Stages;

/// <summary>
/// Finds each plugin's settings in the AdmissionConfiguration (apiserver, pkg/admission/config.go). A plugin without an
/// entry gets the defaults. Invalid settings throw <see cref="FormatException"/>.
/// </summary>
internal sealed class AdmissionFile
{
    private const string Current = $"{ConfigurationText.Group}/v1";

    private readonly List<AdmissionConfiguration.PluginEntry> _entries;

    public AdmissionFile(AdmissionOptions options)
    {
        Options = options;
        _entries = options.ConfigurationFile is { } path ? ReadEntries(Path.GetFullPath(path)) : [];
        // kube-apiserver skips such an entry, and with it whatever it was meant to enforce.
        if (_entries.Find(static entry => !AdmissionOptions.IsPlugin(entry.Name)) is { } unknown)
        {
            throw new FormatException(
                $"{options.ConfigurationFile} has settings for \"{unknown.Name}\", which is no admission plugin");
        }
    }

    public AdmissionOptions Options { get; }

    /// <summary>The other files in which the file at this path has the settings of plugins.</summary>
    public static IEnumerable<string> ListPluginFiles(string path) =>
        from entry in ReadEntries(Path.GetFullPath(path))
        where entry is { Configuration: null, Path.Length: > 0 }
        select Path.Combine(Path.GetDirectoryName(path)!, entry.Path);

    public PodSecurityConfiguration ReadPodSecurity() => Read(
        "PodSecurity",
        static json => json.PodSecurityConfiguration,
        [.. ConfigurationText.VersionsOf("pod-security.admission.config.k8s.io", nameof(PodSecurityConfiguration))]);

    public EventRateConfiguration ReadEventRates() => Read(
        "EventRateLimit",
        static json => json.EventRateConfiguration,
        ("eventratelimit.admission.k8s.io/v1alpha1", "Configuration"));

    public TolerationConfiguration ReadTolerations() => Read(
        "PodTolerationRestriction",
        static json => json.TolerationConfiguration,
        ("podtolerationrestriction.admission.k8s.io/v1alpha1", "Configuration"));

    public ResourceQuotaConfiguration ReadQuotas() => Read(
        "ResourceQuota",
        static json => json.ResourceQuotaConfiguration,
        (Current, nameof(ResourceQuotaConfiguration)),
        ("resourcequota.admission.k8s.io/v1beta1", "Configuration"),
        ("resourcequota.admission.k8s.io/v1alpha1", "Configuration"));

    public UnversionedConfiguration ReadUnversioned(string plugin) =>
        Read(plugin, static json => json.UnversionedConfiguration, ("", ""));

    /// <summary>Null if the plugin's webhooks get no credentials.</summary>
    public IReadOnlyDictionary<string, WebhookUser>? ReadUsers(string plugin)
    {
        string path = Read(
            plugin,
            static json => json.WebhookAdmissionConfiguration,
            (Current, nameof(WebhookAdmissionConfiguration)),
            ($"{Current}alpha1", "WebhookAdmission")).KubeConfigFile;
        return path.Length == 0 ? null : Options.ReadUsers(path);
    }

    private static List<AdmissionConfiguration.PluginEntry> ReadEntries(string path)
    {
        const string Kind = nameof(AdmissionConfiguration);
        AdmissionConfiguration file = ConfigurationText.Parse(
            File.ReadAllBytes(path),
            AdmissionJson.Default.AdmissionConfiguration,
            [(Current, Kind), ("apiserver.k8s.io/v1alpha1", Kind), ("", "")]);
        return file is { ImagePolicy: null, PodNodeSelectorPluginConfig: null } ? file.Plugins :
        [
            .. file.Plugins,
            new() { Name = "ImagePolicyWebhook", Path = path },
            new() { Name = "PodNodeSelector", Path = path },
        ];
    }

    private T Read<T>(
        string plugin, Func<AdmissionJson, JsonTypeInfo<T>> type, params (string Version, string Kind)[] forms)
        where T : new()
    {
        byte[]? text = _entries.Find(entry => entry.Name == plugin && Options.Runs(plugin)) switch
        {
            { Configuration: { } inline } => Encoding.UTF8.GetBytes(inline.GetRawText()),
            { Path: { Length: > 0 } path } =>
                File.ReadAllBytes(Path.Combine(Path.GetDirectoryName(Options.ConfigurationFile)!, path)),
            _ => null,
        };
        return text is null ? new T() : ConfigurationText.Parse(text, type(AdmissionJson.Default), forms);
    }
}
