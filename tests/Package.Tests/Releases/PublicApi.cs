using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;

namespace Keelson.Package.Tests.Releases;

/// <summary>
/// What compiled programs bind to and what sources name, a line each: types with their assembly, members with their
/// signatures and the names of their parameters, and the values that compilers copy into programs.
/// </summary>
internal static class PublicApi
{
    private const BindingFlags Own = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance
        | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private static readonly string[] Libraries =
        ["Base", "Client", "Cluster", "Extensions", "Objects", "Operators", "Store", "Testing", "Validation"];

    public static IEnumerable<string> Read(Build build)
    {
        var context = new AssemblyLoadContext("release");
        context.Resolving += (_, name) =>
            build.Find(name.Name!) is { } path ? context.LoadFromAssemblyPath(path) : null;
        return
            from name in Libraries
            let path = build.Find($"Keelson.{name}")
            where path is not null
            let library = context.LoadFromAssemblyPath(path)
            from type in library.GetExportedTypes().Concat(library.GetForwardedTypes())
            where !IsExtensionBlock(type)
            from fact in Describe(type).Append($"in Keelson.{name}")
            select $"{NameOf(type, isFull: true)} {fact}";
    }

    private static IEnumerable<string> Describe(Type type) =>
    [
        type.IsEnum ? $"is an enum of {NameOf(type.GetEnumUnderlyingType())}"
            : type.IsValueType ? "is a struct"
            : type.IsInterface ? "is an interface"
            : "is a class",
        .. BasesOf(type).Select(static each => $": {NameOf(each)}"),
        .. RequiredMembersOf(type),
        .. type.GetMembers(Own).SelectMany(DescribeIfVisible),
    ];

    private static IEnumerable<Type> BasesOf(Type type)
    {
        for (Type? above = type.BaseType; above?.BaseType is not null && !type.IsValueType; above = above.BaseType)
        {
            yield return above;
        }

        // Those of enums are the runtime's.
        foreach (Type face in type.IsEnum ? [] : type.GetInterfaces().Where(static each => each.IsVisible))
        {
            yield return face;
        }
    }

    /// <summary>What programs have to supply is one line, so that an addition is a change as well.</summary>
    private static IEnumerable<string> RequiredMembersOf(Type type)
    {
        const BindingFlags All = Own & ~BindingFlags.DeclaredOnly;
        ConstructorInfo[] constructors = [.. type.GetConstructors(Own).Where(IsVisible)];
        if (type.IsInterface || (!type.IsSealed && constructors.Length > 0))
        {
            IEnumerable<MethodInfo> methods = type.GetInterfaces().Where(_ => type.IsInterface).Append(type)
                .SelectMany(static each => each.GetMethods(All));
            yield return $"is derived from with [{Join(methods.Where(static each => each.IsAbstract))}]";
        }

        if (constructors.Length > 0)
        {
            IEnumerable<MemberInfo> required = type.GetProperties().Where(static property => property.CustomAttributes
                .Any(static each => each.AttributeType == typeof(RequiredMemberAttribute)));
            yield return $"requires [{Join(required)}]";
        }

        static string Join(IEnumerable<MemberInfo> members) =>
            string.Join(' ', members.Select(static each => each.Name).Order(StringComparer.Ordinal));
    }

    private static IEnumerable<string> DescribeIfVisible(MemberInfo member) => member switch
    {
        // Callers bind to the declaration that it overrides.
        MethodInfo method when method.GetBaseDefinition() != method => [],
        MethodBase method when IsVisible(method) => [Describe(method)],
        FieldInfo { IsSpecialName: false } field when field.IsPublic || field.IsFamily => [Describe(field)],
        _ => [],
    };

    private static string Describe(MethodBase method)
    {
        string modifiers = (method.IsPublic ? "" : "protected ") + (method.IsStatic ? "static " : "")
            + (method is { IsVirtual: true, IsFinal: false } ? "virtual " : "");
        string name = method.IsGenericMethod ? $"{method.Name}`{method.GetGenericArguments().Length}" : method.Name;
        string parameters = string.Join(", ", method.GetParameters().Select(Describe));
        string result = method is MethodInfo { ReturnParameter: var returned } ? $" {TypeOf(returned)}" : "";
        return $"{modifiers}{name}({parameters}){result}";
    }

    private static string Describe(FieldInfo field) => field.IsLiteral
        ? FormattableString.Invariant($"{field.Name} = {field.GetRawConstantValue()}")
        : $"{(field.IsStatic ? "static " : "")}{field.Name} {NameOf(field.FieldType)}";

    private static string Describe(ParameterInfo parameter) => $"{TypeOf(parameter)} {parameter.Name}"
        + (parameter.HasDefaultValue ? FormattableString.Invariant($" = {parameter.RawDefaultValue ?? "none"}") : "");

    /// <summary>With the marks that belong to a signature, such as that of <c>init</c>.</summary>
    private static string TypeOf(ParameterInfo parameter) => string.Join(
        ' ',
        parameter.GetRequiredCustomModifiers().Append(parameter.ParameterType).Select(static each => NameOf(each)));

    private static bool IsExtensionBlock(Type type) => type.Name.StartsWith('<');

    private static bool IsVisible(MethodBase method) => method.IsPublic || method.IsFamily || method.IsFamilyOrAssembly;

    /// <summary>Namespaces are left out of signatures: a type that moves loses its own lines.</summary>
    private static string NameOf(Type type, bool isFull = false)
    {
        if (type.GetElementType() is { } element)
        {
            return NameOf(element) + (type.IsByRef ? "&" : type.IsPointer ? "*" : "[]");
        }

        if (type.IsGenericParameter)
        {
            return $"{(type.IsGenericMethodParameter ? "M" : "T")}{type.GenericParameterPosition}";
        }

        string outer = type.IsNested ? $"{NameOf(type.DeclaringType!, isFull)}+"
            : isFull ? $"{type.Namespace?.Replace("Keelson.", "", StringComparison.Ordinal)}."
            : "";
        string arguments = string.Join(',', type.GenericTypeArguments.Select(static each => NameOf(each)));
        return arguments.Length == 0 ? outer + type.Name : $"{outer}{type.Name.Split('`')[0]}<{arguments}>";
    }
}
