using System.Text;
using System.Text.RegularExpressions;
using Keelson.Base.Codec;
using Keelson.Fuzz.Driver;
using Keelson.Objects;
using Keelson.Objects.Json;
using Keelson.Objects.Rules;

namespace Keelson.Fuzz.Targets;

/// <summary>Processes a decoded object as the server does before storing it.</summary>
internal static partial class ObjectCheck
{
    /// <summary>True if the object is valid.</summary>
    public static bool Run(KubernetesObject value)
    {
        byte[] written = Write(value);
        FuzzViolationException.Require(
            WithoutZeroTimes(written) == WithoutZeroTimes(Write(ObjectJson.Read(value.Kind, written))),
            "what was written is read as something else");
        ObjectDefaults.Apply(value);
        byte[] filled = Write(value);
        ObjectDefaults.Apply(value);
        FuzzViolationException.Require(filled.AsSpan().SequenceEqual(Write(value)), "defaults change what they made");
        return KindRules.Check(value, before: null, Names.FaultsOfSubdomain).Count == 0;
    }

    /// <summary>As in Go, an optional time that is zero is written as null, which is read as unset.</summary>
    private static string WithoutZeroTimes(byte[] json) => ZeroTimes().Replace(Encoding.Latin1.GetString(json), "");

    [GeneratedRegex("""(?<=\{)("\w*[tT]ime\w*":null,?)+|,"\w*[tT]ime\w*":null""")]
    private static partial Regex ZeroTimes();

    private static byte[] Write(ApiDocument value)
    {
        var output = new PooledBuffer();
        ObjectJson.Write(new JsonWriter(output), value);
        byte[] written = output.Written.ToArray();
        output.Release();
        return written;
    }
}
