using System.ComponentModel;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Xml.Linq;
using Keelson.Base.Identity;
using Keelson.Extensions;
using Keelson.Store;

namespace Keelson.Embedding.Tests;

/// <summary>What an editor shows to somebody who has just added the packages.</summary>
public sealed class PublicFaceTests
{
    private const BindingFlags Own =
        BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    [Test]
    public void Base_InAnEditor_ShowsTheTypesOfTheStoresInterface()
    {
        IEnumerable<Type> shown = typeof(Revision).Assembly.GetExportedTypes().Where(IsShown);
        Assert.That(shown, Is.EquivalentTo(new[] { typeof(Revision), typeof(LeaseId) }));
    }

    [TestCase(typeof(KeyValueStore))]
    [TestCase(typeof(KeelsonExtensions))]
    [TestCase(typeof(Keelson.Remote.RemoteStore))]
    [TestCase(typeof(Caching.KeelsonCacheOptions))]
    [TestCase(typeof(SignalR.KeelsonBackplaneOptions))]
    public void Members_OfThePackage_AllHaveASummary(Type one)
    {
        HashSet<string> documented = ReadDocumented(one.Assembly);
        IEnumerable<string> missing = one.Assembly.GetExportedTypes().Where(IsShown)
            .SelectMany(static type => type.GetMembers(Own).Where(IsWritten).Select(NameOf).Append(NameOf(type)))
            .Where(name => !documented.Contains(name));
        Assert.That(missing, Is.Empty);
    }

    private static bool IsShown(Type type) =>
        type.GetCustomAttribute<EditorBrowsableAttribute>()?.State != EditorBrowsableState.Never
        && (type.DeclaringType is null || IsShown(type.DeclaringType));

    /// <summary>
    /// Not what the compiler adds to records, and not what overrides or converts something documented.
    /// </summary>
    private static bool IsWritten(MemberInfo member) => member switch
    {
        ConstructorInfo => false,
        MethodInfo method => !method.IsSpecialName
            && !method.IsDefined(typeof(CompilerGeneratedAttribute))
            && method.GetBaseDefinition() == method
            && method.Name is not ("Equals" or "Deconstruct"),
        FieldInfo field => !field.IsSpecialName,
        _ => true,
    };

    private static string NameOf(MemberInfo member) =>
        member is Type type ? type.FullName! : $"{member.DeclaringType!.FullName}.{member.Name}";

    /// <summary>Names without parameters: overloads are documented together or not at all.</summary>
    private static HashSet<string> ReadDocumented(Assembly assembly) =>
        [.. XDocument.Load(Path.ChangeExtension(assembly.Location, ".xml")).Descendants("member")
            .Select(static member => member.Attribute("name")!.Value[2..].Split('(')[0].Split("``")[0])];
}
