using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Keelson.Base.Tasks;
using Keelson.NodeAgent.Files;

namespace Keelson.NodeAgent.Network.Cni;

/// <summary>The plugin's files in the folders of the container runtime.</summary>
/// <param name="dataDirectory">The plugin's own; it also tells this node's configuration from another's.</param>
internal sealed class CniInstallation(CniFolders folders, string dataDirectory)
{
    /// <summary>This name sorts last, so that the runtime prefers the file of any other plugin.</summary>
    public const string FileName = "zz-keelson.conflist";

    /// <summary>Puts our file before those of nerdctl and Podman, and still after those of the usual plugins.</summary>
    private const string EarlyPrefix = "10-";

    /// <summary>Puts our file before that of a plugin which the cluster does not use, even before "00-".</summary>
    private const string FirstPrefix = "0-";

    /// <summary>
    /// A script, not a link: other plugins' installers overwrite <c>loopback</c>, and through a link would overwrite
    /// our program.
    /// </summary>
    private const string LoopbackScript = "#!/bin/sh\nexec \"${0%/*}/" + CniSettings.Type + "\"\n";

    private const UnixFileMode Executable = (UnixFileMode)0b111_101_101;

    /// <summary>Whether this node has written the configuration that is there.</summary>
    public bool IsInstalled => $"{ReadOwnPart()?["dataDir"]}" == dataDirectory;

    /// <summary>Whether our file has been put before another plugin's.</summary>
    public bool IsPutFirst => Configuration == FirstPath;

    /// <summary>The directory of another node that still exists, if the configuration is that node's.</summary>
    public string? OtherOwner => $"{ReadOwnPart()?["dataDir"]}" is var named
        && Directory.Exists(named) && !NativeFiles.AreSame(named, dataDirectory) ? named : null;

    /// <summary>Keeps the plugins that somebody has chained behind ours, while another network is in charge.</summary>
    private string SetAside => Path.Combine(dataDirectory, "chained.conflist");

    private string Configuration => Array.Find([FirstPath, EarlyPath], File.Exists) ?? LastPath;

    private string FirstPath => Path.Combine(folders.Configuration, FirstPrefix + FileName);

    private string LastPath => Path.Combine(folders.Configuration, FileName);

    private string EarlyPath => Path.Combine(folders.Configuration, EarlyPrefix + FileName);

    private string Plugin => Path.Combine(folders.Programs, CniSettings.Type);

    private string Loopback => Path.Combine(folders.Programs, LoopbackCommands.Type);

    /// <summary>The configuration of another plugin; null if there is none.</summary>
    public CniFile? FindOther() => ReadOthers().Find(static file => file.Kind == CniFileKind.PodNetwork);

    /// <summary>The file that would give new pods another network than ours; null if there is none.</summary>
    public string? FindPreferred() =>
        FindOther() is not null && ReadOthers() is [{ Kind: not CniFileKind.Delegating } first, ..]
        && (!File.Exists(Configuration) || string.CompareOrdinal(first.Path, Configuration) < 0) ? first.Path : null;

    /// <summary>Writes only what differs. Plugins that somebody has chained behind ours stay.</summary>
    /// <returns>Whether the configuration was written.</returns>
    public bool Install(string program, IReadOnlyList<IPNetwork> ranges, int mtu)
    {
        Directory.CreateDirectory(folders.Programs);
        InstallProgram(program);
        if (!Path.Exists(Loopback))
        {
            DurableFiles.Replace(Loopback, static path =>
            {
                File.WriteAllText(path, LoopbackScript);
                File.SetUnixFileMode(path, Executable);
            });
        }

        JsonObject wanted = new CniSettings(ranges, mtu, dataDirectory).ToJson();
        if (JsonNode.DeepEquals(ReadOwnPart(), wanted))
        {
            return false;
        }

        JsonArray found = ReadPlugins(File.Exists(Configuration) ? Configuration : SetAside);
        if (found.Count == 0 && File.Exists(Configuration))
        {
            // The file may be somebody's edit with a mistake. Runtimes ignore this ending.
            File.Copy(Configuration, $"{Configuration}.damaged", overwrite: true);
        }

        var list = new JsonObject
        {
            ["cniVersion"] = "1.0.0",
            ["name"] = CniSettings.Type,
            ["plugins"] = new JsonArray([wanted, .. found.Skip(1).Select(static plugin => plugin?.DeepClone())]),
        };
        Directory.CreateDirectory(folders.Configuration);
        DurableFiles.Replace(ChoosePath(isOurs: true), path => File.WriteAllText(path, $"{list}\n"));
        Delete(SetAside);
        return true;
    }

    /// <summary>The runtime uses the first file by name. Renames ours if that would be the wrong one.</summary>
    /// <param name="isOurs">Whether our plugin is to connect the pods.</param>
    public void KeepOrder(bool isOurs)
    {
        if (File.Exists(Configuration) && ChoosePath(isOurs) is var wanted && wanted != Configuration)
        {
            NativeFiles.Rename(Configuration, wanted);
        }
    }

    public void RemoveConfiguration()
    {
        if (ReadPlugins(Configuration).Count > 1)
        {
            Directory.CreateDirectory(dataDirectory);
            File.Copy(Configuration, SetAside, overwrite: true);
        }

        Delete(FirstPath);
        Delete(EarlyPath);
        Delete(LastPath);
    }

    /// <summary>Removes the plugin's programs, unless another plugin's pods need our <c>loopback</c>.</summary>
    /// <param name="program">The original, which stays even if its owner keeps it among the plugins.</param>
    public void RemovePrograms(string program)
    {
        bool isOurLoopback = File.Exists(Loopback) && new FileInfo(Loopback).Length == LoopbackScript.Length
            && File.ReadAllText(Loopback) == LoopbackScript;
        if (isOurLoopback && FindOther() is not null)
        {
            return;
        }

        if (isOurLoopback)
        {
            Delete(Loopback);
        }

        if (Path.GetFullPath(program) != Path.GetFullPath(Plugin))
        {
            Delete(Plugin);
        }
    }

    private static void Delete(string path)
    {
        if (Path.Exists(path))
        {
            File.Delete(path);
        }
    }

    /// <summary>
    /// A native program is copied, so that pods can be removed wherever the original goes. One that runs on .NET needs
    /// the files beside it, and is linked.
    /// </summary>
    private void InstallProgram(string program)
    {
        var source = new FileInfo(program);
        var target = new FileInfo(Plugin);
        if (source.FullName == target.FullName || (!source.Exists && target.Exists))
        {
            return;
        }

        if (File.Exists(Path.Combine(AppContext.BaseDirectory, $"{CniSettings.Type}.dll")))
        {
            if (target.LinkTarget != program)
            {
                DurableFiles.Replace(Plugin, path => File.CreateSymbolicLink(path, program));
            }
        }
        else if (!target.Exists || (target.Length, target.LastWriteTimeUtc) != (source.Length, source.LastWriteTimeUtc))
        {
            DurableFiles.Replace(Plugin, path =>
            {
                File.Copy(program, path);
                File.SetUnixFileMode(path, Executable);
                File.SetLastWriteTimeUtc(path, source.LastWriteTimeUtc);
            });
        }
    }

    private List<CniFile> ReadOthers() => !Directory.Exists(folders.Configuration) ? [] :
    [
        .. Directory.GetFiles(folders.Configuration).Except([FirstPath, EarlyPath, LastPath])
            .Where(static path => Path.GetExtension(path) is ".conf" or ".conflist" or ".json")
            .Order(StringComparer.Ordinal).Select(static path => CniFile.Read(path, FileName)),
    ];

    /// <summary>A name changes only if it must, because Multus may refer to it.</summary>
    private string ChoosePath(bool isOurs) => !isOurs ? LastPath : ReadOthers() switch
    {
        [{ Kind: CniFileKind.Delegating }, ..] when !IsPutFirst => Configuration,
        [{ Kind: CniFileKind.Delegating }, ..] => LastPath,
        _ when FindOther() is not null => FirstPath,
        [{ Kind: CniFileKind.Unrelated }, ..] => EarlyPath,
        _ => IsPutFirst ? LastPath : Configuration,
    };

    public JsonObject? ReadOwnPart() => ReadPlugins(Configuration).FirstOrDefault() as JsonObject;

    private static JsonArray ReadPlugins(string path)
    {
        try
        {
            var strict = new JsonDocumentOptions { AllowDuplicateProperties = false };
            return File.Exists(path)
                && JsonNode.Parse(File.ReadAllText(path), documentOptions: strict) is JsonObject list
                && list["plugins"] is JsonArray plugins ? plugins : [];
        }
        catch (JsonException)
        {
            return [];
        }
    }
}
